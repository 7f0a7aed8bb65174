terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {}

data "aws_availability_zones" "all" {}

resource "aws_ebs_volume" "data" {
  availability_zone = data.aws_availability_zones.all.names[0]
  size              = 2
  type              = "gp3"
  encrypted         = true
  tags              = { Name = "data" }
}

resource "aws_ebs_snapshot" "data" {
  volume_id   = aws_ebs_volume.data.id
  description = "before the migration"
  tags        = { Name = "data" }
}

resource "aws_ebs_volume" "restored" {
  availability_zone = data.aws_availability_zones.all.names[1]
  snapshot_id       = aws_ebs_snapshot.data.id
}

resource "aws_ecs_cluster" "main" {
  name = "ebs"
}

resource "aws_iam_role" "volumes" {
  name = "ebs-volumes"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs.amazonaws.com" } }]
  })
}

resource "aws_ecs_task_definition" "db" {
  family = "ebs-db"
  container_definitions = jsonencode([{
    name        = "db"
    image       = "postgres:17"
    memory      = 256
    mountPoints = [{ sourceVolume = "data", containerPath = "/data" }]
  }])

  volume {
    name                = "data"
    configure_at_launch = true
  }
}

resource "aws_ecs_service" "db" {
  name            = "db"
  cluster         = aws_ecs_cluster.main.id
  task_definition = aws_ecs_task_definition.db.arn
  desired_count   = 0
  tags            = { "gantry:volume" = aws_ebs_volume.restored.id }

  volume_configuration {
    name = "data"

    managed_ebs_volume {
      role_arn   = aws_iam_role.volumes.arn
      size_in_gb = 2

      tag_specifications {
        resource_type  = "volume"
        propagate_tags = "SERVICE"
        tags           = { backup = "daily" }
      }
    }
  }
}
