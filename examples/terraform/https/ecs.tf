resource "aws_ecs_cluster" "main" {
  name = var.name
}

resource "aws_ecs_task_definition" "site" {
  family                   = var.name
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 256
  memory                   = 512

  container_definitions = jsonencode([{
    name         = "site"
    image        = var.image
    essential    = true
    command      = ["busybox", "sh", "-c", file("${path.module}/serve.sh")]
    environment  = [{ name = "SITE", value = var.name }]
    portMappings = [{ containerPort = 8080, protocol = "tcp" }]
  }])
}

resource "aws_ecs_service" "site" {
  name                  = var.name
  cluster               = aws_ecs_cluster.main.id
  task_definition       = aws_ecs_task_definition.site.arn
  desired_count         = 3
  launch_type           = "FARGATE"
  wait_for_steady_state = true

  network_configuration {
    subnets          = aws_subnet.public[*].id
    security_groups  = [aws_security_group.tasks.id]
    assign_public_ip = true
  }

  load_balancer {
    target_group_arn = aws_lb_target_group.site.arn
    container_name   = "site"
    container_port   = 8080
  }

  depends_on = [aws_lb_listener.https]
}
