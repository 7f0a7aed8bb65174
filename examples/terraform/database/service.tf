locals {
  secret = aws_db_instance.this.master_user_secret[0].secret_arn

  permissions = {
    execution = { Action = ["secretsmanager:GetSecretValue"], Resource = local.secret }
    task      = { Action = ["s3:GetObject", "s3:PutObject"], Resource = "${aws_s3_bucket.this.arn}/*" }
  }
}

module "network" {
  source = "../modules/network"
  name   = var.name
  cidr   = "10.40.0.0/16"
}

resource "aws_security_group" "web" {
  name   = "${var.name}-web"
  vpc_id = module.network.vpc_id

  ingress {
    protocol    = "tcp"
    from_port   = 80
    to_port     = 80
    cidr_blocks = ["0.0.0.0/0"]
  }

  ingress {
    protocol  = "tcp"
    from_port = 8080
    to_port   = 8080
    self      = true
  }

  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_lb" "this" {
  name            = var.name
  subnets         = module.network.subnet_ids
  security_groups = [aws_security_group.web.id]
}

resource "aws_lb_target_group" "this" {
  name        = var.name
  vpc_id      = module.network.vpc_id
  target_type = "ip"
  protocol    = "HTTP"
  port        = 8080
}

resource "aws_lb_listener" "this" {
  load_balancer_arn = aws_lb.this.arn
  port              = 80

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this.arn
  }
}

resource "aws_iam_role" "this" {
  for_each = local.permissions
  name     = "${var.name}-${each.key}"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "this" {
  for_each = local.permissions
  role     = aws_iam_role.this[each.key].name
  policy   = jsonencode({ Version = "2012-10-17", Statement = [merge({ Effect = "Allow" }, each.value)] })
}

resource "aws_iam_role_policy_attachment" "pull" {
  role       = aws_iam_role.this["execution"].name
  policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
}

resource "aws_ecs_cluster" "this" {
  name = var.name
}

resource "aws_ecs_task_definition" "this" {
  family                   = var.name
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 256
  memory                   = 512
  execution_role_arn       = aws_iam_role.this["execution"].arn
  task_role_arn            = aws_iam_role.this["task"].arn

  container_definitions = jsonencode([{
    name         = "web"
    image        = var.image
    portMappings = [{ containerPort = 8080 }]
    environment = [
      { name = "BUCKET", value = aws_s3_bucket.this.bucket },
      { name = "CACHE_HOST", value = aws_elasticache_replication_group.this.primary_endpoint_address },
      { name = "PGDATABASE", value = aws_db_instance.this.db_name },
      { name = "PGHOST", value = aws_db_instance.this.address },
    ]
    secrets = [
      { name = "PGPASSWORD", valueFrom = "${local.secret}:password::" },
      { name = "PGUSER", valueFrom = "${local.secret}:username::" },
    ]
  }])
}

resource "aws_ecs_service" "this" {
  name                              = var.name
  cluster                           = aws_ecs_cluster.this.id
  task_definition                   = aws_ecs_task_definition.this.arn
  launch_type                       = "FARGATE"
  desired_count                     = 2
  health_check_grace_period_seconds = 60
  wait_for_steady_state             = true

  network_configuration {
    subnets          = module.network.subnet_ids
    security_groups  = [aws_security_group.web.id]
    assign_public_ip = true
  }

  load_balancer {
    target_group_arn = aws_lb_target_group.this.arn
    container_name   = "web"
    container_port   = 8080
  }

  depends_on = [aws_lb_listener.this, aws_iam_role_policy.this]
}
