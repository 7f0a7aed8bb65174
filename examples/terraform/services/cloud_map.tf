resource "aws_service_discovery_private_dns_namespace" "main" {
  name = "${var.name}.internal"
  vpc  = module.network.vpc_id
}

resource "aws_service_discovery_service" "app" {
  for_each = toset(["back", "front"])

  name          = each.key
  force_destroy = true

  dns_config {
    namespace_id   = aws_service_discovery_private_dns_namespace.main.id
    routing_policy = "MULTIVALUE"

    dns_records {
      type = "A"
      ttl  = 10
    }
  }

  health_check_custom_config {
    failure_threshold = 1
  }
}

resource "aws_ecs_service" "dns_back" {
  name            = "dns-back"
  cluster         = aws_ecs_cluster.main.id
  task_definition = aws_ecs_task_definition.app["dns-back"].arn
  desired_count   = 2
  launch_type     = "FARGATE"

  wait_for_steady_state = true

  network_configuration {
    subnets          = module.network.subnet_ids
    security_groups  = [aws_security_group.tasks.id]
    assign_public_ip = true
  }

  service_registries {
    registry_arn = aws_service_discovery_service.app["back"].arn
  }
}

resource "aws_ecs_service" "dns_front" {
  name            = "dns-front"
  cluster         = aws_ecs_cluster.main.id
  task_definition = aws_ecs_task_definition.app["dns-front"].arn
  desired_count   = 1
  launch_type     = "FARGATE"

  wait_for_steady_state = true

  network_configuration {
    subnets          = module.network.subnet_ids
    security_groups  = [aws_security_group.tasks.id]
    assign_public_ip = true
  }

  service_registries {
    registry_arn = aws_service_discovery_service.app["front"].arn
  }

  load_balancer {
    target_group_arn = aws_lb_target_group.front["dns"].arn
    container_name   = "app"
    container_port   = 8080
  }

  depends_on = [aws_lb_listener.front]
}
