terraform {
  required_providers {
    aws = {
      source = "hashicorp/aws"
    }
  }
}

variable "restore_time" {
  type    = string
  default = null
}

resource "aws_rds_cluster" "source" {
  cluster_identifier  = "source"
  engine              = "aurora-postgresql"
  database_name       = "shop"
  master_username     = "app"
  master_password     = "it's$a\\pass`1"
  skip_final_snapshot = true
}

resource "aws_rds_cluster_instance" "source" {
  count              = 2
  identifier         = "source-${count.index}"
  cluster_identifier = aws_rds_cluster.source.id
  engine             = aws_rds_cluster.source.engine
  instance_class     = "db.t3.micro"
}

resource "aws_rds_cluster" "restored" {
  count               = var.restore_time == null ? 0 : 1
  cluster_identifier  = "restored"
  engine              = aws_rds_cluster.source.engine
  skip_final_snapshot = true

  restore_to_point_in_time {
    source_cluster_identifier = aws_rds_cluster.source.id
    restore_type              = "full-copy"
    restore_to_time           = var.restore_time
  }
}

resource "aws_rds_cluster_instance" "restored" {
  count              = length(aws_rds_cluster.restored)
  identifier         = "restored-0"
  cluster_identifier = aws_rds_cluster.restored[0].id
  engine             = aws_rds_cluster.source.engine
  instance_class     = "db.t3.micro"
}

resource "aws_db_instance" "restored" {
  count               = length(aws_rds_cluster.restored)
  identifier          = "restored-single"
  instance_class      = "db.t3.micro"
  skip_final_snapshot = true

  restore_to_point_in_time {
    source_db_instance_identifier = "single"
    restore_time                  = var.restore_time
  }
}
