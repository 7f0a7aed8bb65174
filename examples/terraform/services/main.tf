data "aws_region" "current" {}

module "network" {
  source = "../modules/network"

  name = var.name
  cidr = var.vpc_cidr
}

resource "aws_security_group" "lb" {
  name   = "${var.name}-lb"
  vpc_id = module.network.vpc_id

  dynamic "ingress" {
    for_each = var.ports

    content {
      description = ingress.key
      protocol    = "tcp"
      from_port   = ingress.value
      to_port     = ingress.value
      cidr_blocks = ["0.0.0.0/0"]
    }
  }

  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = [var.vpc_cidr]
  }
}

resource "aws_security_group" "tasks" {
  name   = "${var.name}-tasks"
  vpc_id = module.network.vpc_id
}

resource "aws_security_group_rule" "tasks_from_lb" {
  type                     = "ingress"
  security_group_id        = aws_security_group.tasks.id
  source_security_group_id = aws_security_group.lb.id
  protocol                 = "tcp"
  from_port                = 8080
  to_port                  = 8080
}

resource "aws_security_group_rule" "tasks_from_tasks" {
  type              = "ingress"
  security_group_id = aws_security_group.tasks.id
  self              = true
  protocol          = "tcp"
  from_port         = 8080
  to_port           = 8080
}

resource "aws_security_group_rule" "tasks_to_anywhere" {
  type              = "egress"
  security_group_id = aws_security_group.tasks.id
  cidr_blocks       = ["0.0.0.0/0"]
  protocol          = "-1"
  from_port         = 0
  to_port           = 0
}

data "aws_iam_policy_document" "assume" {
  for_each = toset(["ecs-tasks", "codedeploy"])

  statement {
    actions = ["sts:AssumeRole"]

    principals {
      type        = "Service"
      identifiers = ["${each.key}.amazonaws.com"]
    }
  }
}

resource "aws_iam_role" "execution" {
  name               = "${var.name}-execution"
  assume_role_policy = data.aws_iam_policy_document.assume["ecs-tasks"].json
}

data "aws_iam_policy" "execution" {
  arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
}

resource "aws_iam_role_policy_attachment" "execution" {
  role       = aws_iam_role.execution.name
  policy_arn = data.aws_iam_policy.execution.arn
}

resource "aws_cloudwatch_log_group" "app" {
  name              = "/ecs/${var.name}"
  retention_in_days = 1
}

resource "aws_ecs_cluster" "main" {
  name = var.name

  service_connect_defaults {
    namespace = aws_service_discovery_http_namespace.connect.arn
  }
}

locals {
  apps = {
    dns-back      = { upstream = "" }
    dns-front     = { upstream = "http://back.${aws_service_discovery_private_dns_namespace.main.name}:8080/" }
    connect-back  = { upstream = "" }
    connect-front = { upstream = "http://back/" }
    blue-green    = { upstream = "" }
  }
}

resource "aws_ecs_task_definition" "app" {
  for_each = local.apps

  family                   = "${var.name}-${each.key}"
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 256
  memory                   = 512
  execution_role_arn       = aws_iam_role.execution.arn

  container_definitions = jsonencode([{
    name         = "app"
    image        = var.image
    command      = ["/bin/busybox", "sh", "-c", file("${path.module}/serve.sh")]
    portMappings = [{ name = "http", containerPort = 8080, appProtocol = "http" }]

    environment = [
      { name = "NAME", value = each.key },
      { name = "UPSTREAM", value = each.value.upstream },
    ]

    healthCheck = {
      command  = ["CMD", "/bin/busybox", "test", "-f", "/www/index.html"]
      interval = 5
    }

    logConfiguration = {
      logDriver = "awslogs"
      options = {
        awslogs-group         = aws_cloudwatch_log_group.app.name
        awslogs-region        = data.aws_region.current.name
        awslogs-stream-prefix = each.key
      }
    }
  }])

  depends_on = [aws_iam_role_policy_attachment.execution]
}
