terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {
  default_tags {
    tags = { stack = "events" }
  }
}

variable "hook" {
  description = "Receives the events of the bus."
  default     = "https://hooks.invalid/orders"
}

variable "state" {
  description = "Whether the rule and the schedule start tasks."
  default     = "DISABLED"
}

data "aws_region" "current" {}

resource "aws_vpc" "main" {
  cidr_block = "10.61.0.0/16"
}

resource "aws_subnet" "main" {
  vpc_id     = aws_vpc.main.id
  cidr_block = "10.61.1.0/24"
}

resource "aws_ecs_cluster" "main" {
  name = "events"
}

resource "aws_cloudwatch_log_group" "all" {
  for_each = toset(["jobs", "tasks"])
  name     = "/aws/events/${each.key}"
}

resource "aws_ecs_task_definition" "job" {
  family                   = "events-job"
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 256
  memory                   = 512
  execution_role_arn       = aws_iam_role.main.arn

  container_definitions = jsonencode([{
    name       = "job"
    image      = "gantry-sample:latest"
    entryPoint = ["/bin/busybox", "echo"]
    logConfiguration = {
      logDriver = "awslogs"
      options = {
        awslogs-group         = aws_cloudwatch_log_group.all["jobs"].name
        awslogs-region        = data.aws_region.current.name
        awslogs-stream-prefix = "job"
      }
    }
  }])
}

resource "aws_iam_role" "main" {
  name = "events-${data.aws_region.current.name}"
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRole"
      Principal = { Service = ["events.amazonaws.com", "scheduler.amazonaws.com", "ecs-tasks.amazonaws.com"] }
    }]
  })
}

resource "aws_iam_role_policy" "main" {
  role = aws_iam_role.main.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect    = "Allow"
        Action    = "ecs:RunTask"
        Resource  = "${aws_ecs_task_definition.job.arn_without_revision}:*"
        Condition = { ArnEquals = { "ecs:cluster" = aws_ecs_cluster.main.arn } }
      },
      { Effect = "Allow", Action = "iam:PassRole", Resource = aws_iam_role.main.arn },
      { Effect = "Allow", Action = "events:InvokeApiDestination", Resource = aws_cloudwatch_event_api_destination.hook.arn },
      { Effect = "Allow", Action = ["logs:*", "ecs:TagResource"], Resource = "*" },
    ]
  })
}

resource "aws_cloudwatch_event_rule" "job" {
  name                = "job"
  schedule_expression = "rate(1 minute)"
  state               = var.state
}

resource "aws_cloudwatch_event_target" "job" {
  rule     = aws_cloudwatch_event_rule.job.name
  arn      = aws_ecs_cluster.main.arn
  role_arn = aws_iam_role.main.arn
  input    = jsonencode({ containerOverrides = [{ name = "job", command = ["rule"] }] })

  ecs_target {
    task_definition_arn = aws_ecs_task_definition.job.arn
    launch_type         = "FARGATE"
    tags                = { by = "rule" }

    network_configuration {
      subnets = [aws_subnet.main.id]
    }
  }
}

resource "aws_scheduler_schedule_group" "jobs" {
  name = "jobs"
}

resource "aws_scheduler_schedule" "job" {
  name                         = "job"
  group_name                   = aws_scheduler_schedule_group.jobs.name
  schedule_expression          = "rate(1 minute)"
  schedule_expression_timezone = "Europe/Berlin"
  state                        = var.state
  depends_on                   = [aws_iam_role_policy.main, aws_cloudwatch_event_target.tasks, aws_cloudwatch_log_resource_policy.events]

  flexible_time_window {
    mode = "OFF"
  }

  target {
    arn      = aws_ecs_cluster.main.arn
    role_arn = aws_iam_role.main.arn
    input    = jsonencode({ containerOverrides = [{ name = "job", command = ["schedule"] }] })

    ecs_parameters {
      task_definition_arn = aws_ecs_task_definition.job.arn
      launch_type         = "FARGATE"
      tags                = { by = "schedule" }

      network_configuration {
        subnets = [aws_subnet.main.id]
      }
    }
  }
}

resource "aws_cloudwatch_log_resource_policy" "events" {
  policy_name = "events"
  policy_document = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = ["logs:CreateLogStream", "logs:PutLogEvents"]
      Principal = { Service = "events.amazonaws.com" }
      Resource  = "${aws_cloudwatch_log_group.all["tasks"].arn}:*"
    }]
  })
}

resource "aws_cloudwatch_event_rule" "tasks" {
  name          = "tasks"
  event_pattern = jsonencode({ detail-type = ["ECS Task State Change"], detail = { clusterArn = [aws_ecs_cluster.main.arn] } })
}

resource "aws_cloudwatch_event_target" "tasks" {
  rule = aws_cloudwatch_event_rule.tasks.name
  arn  = aws_cloudwatch_log_group.all["tasks"].arn
}

resource "aws_cloudwatch_event_bus" "orders" {
  name = "orders"
}

resource "aws_cloudwatch_event_connection" "hook" {
  name               = "hook"
  authorization_type = "API_KEY"

  auth_parameters {
    api_key {
      key   = "X-Key"
      value = "not-a-real-key"
    }

    invocation_http_parameters {
      header {
        key             = "X-Tenant"
        value           = "shop"
        is_value_secret = true
      }
    }
  }
}

resource "aws_cloudwatch_event_api_destination" "hook" {
  name                = "hook"
  connection_arn      = aws_cloudwatch_event_connection.hook.arn
  http_method         = "POST"
  invocation_endpoint = var.hook
}

resource "aws_cloudwatch_event_rule" "orders" {
  name           = "large"
  event_bus_name = aws_cloudwatch_event_bus.orders.name
  event_pattern  = jsonencode({ detail = { total = [{ numeric = [">", 100] }] } })
}

resource "aws_cloudwatch_event_target" "orders" {
  rule           = aws_cloudwatch_event_rule.orders.name
  event_bus_name = aws_cloudwatch_event_bus.orders.name
  arn            = aws_cloudwatch_event_api_destination.hook.arn
  role_arn       = aws_iam_role.main.arn

  input_transformer {
    input_paths    = { total = "$.detail.total" }
    input_template = "{\"text\": \"an order of <total>\"}"
  }

  retry_policy {
    maximum_retry_attempts       = 3
    maximum_event_age_in_seconds = 600
  }
}
