terraform {
  required_providers {
    aws = {
      source = "hashicorp/aws"
    }
  }
}

variable "revision" {
  default = 1
}

provider "aws" {
  default_tags {
    tags = { Revision = var.revision }
  }
}

resource "aws_db_parameter_group" "mariadb" {
  family = "mariadb10.11"

  parameter {
    name  = "max_connections"
    value = 50 * var.revision
  }
}

resource "aws_db_option_group" "mariadb" {
  engine_name          = "mariadb"
  major_engine_version = "10.11"
}

resource "aws_db_instance" "mariadb" {
  engine                          = "mariadb"
  instance_class                  = "db.t3.micro"
  allocated_storage               = 1 + var.revision
  max_allocated_storage           = 50
  storage_encrypted               = true
  username                        = "admin"
  password                        = "password-${var.revision}"
  parameter_group_name            = aws_db_parameter_group.mariadb.name
  option_group_name               = aws_db_option_group.mariadb.name
  enabled_cloudwatch_logs_exports = ["error"]
  skip_final_snapshot             = true
}

resource "aws_rds_cluster_parameter_group" "aurora" {
  family = "aurora-postgresql17"

  parameter {
    name         = "shared_preload_libraries"
    value        = "auto_explain"
    apply_method = "pending-reboot"
  }
}

resource "aws_rds_cluster" "aurora" {
  engine                          = "aurora-postgresql"
  engine_version                  = "17.4"
  database_name                   = "shop"
  master_username                 = "shop"
  manage_master_user_password     = true
  backup_retention_period         = var.revision
  db_cluster_parameter_group_name = aws_rds_cluster_parameter_group.aurora.name
  skip_final_snapshot             = true

  serverlessv2_scaling_configuration {
    min_capacity = 0.5
    max_capacity = 1
  }
}

resource "aws_rds_cluster_instance" "aurora" {
  cluster_identifier = aws_rds_cluster.aurora.id
  engine             = aws_rds_cluster.aurora.engine
  instance_class     = "db.serverless"
}

resource "aws_elasticache_parameter_group" "redis" {
  name   = "redis"
  family = "redis7"

  parameter {
    name  = "timeout"
    value = 100 * var.revision
  }
}

resource "aws_elasticache_cluster" "redis" {
  cluster_id           = "redis"
  engine               = "redis"
  engine_version       = "7.0"
  node_type            = "cache.t3.micro"
  num_cache_nodes      = 1
  parameter_group_name = aws_elasticache_parameter_group.redis.name
}

resource "aws_elasticache_replication_group" "secured" {
  replication_group_id       = "secured"
  description                = "Revision ${var.revision}"
  engine_version             = "6.x"
  node_type                  = "cache.t3.micro"
  transit_encryption_enabled = true
  at_rest_encryption_enabled = true
  auth_token                 = "a-token-of-revision-${var.revision}"
  auth_token_update_strategy = "ROTATE"
  num_cache_clusters         = 4 - var.revision
  automatic_failover_enabled = true
  multi_az_enabled           = true
  snapshot_retention_limit   = var.revision
}

resource "aws_elasticache_replication_group" "growing" {
  replication_group_id    = "growing"
  description             = "Gets a replica"
  node_type               = "cache.t3.micro"
  num_node_groups         = 1
  replicas_per_node_group = var.revision - 1
}
