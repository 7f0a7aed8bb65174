resource "aws_security_group" "data" {
  name   = "${var.name}-data"
  vpc_id = module.network.vpc_id

  dynamic "ingress" {
    for_each = [5432, 6379]
    content {
      protocol        = "tcp"
      from_port       = ingress.value
      to_port         = ingress.value
      security_groups = [aws_security_group.web.id]
    }
  }
}

resource "aws_db_subnet_group" "this" {
  name       = var.name
  subnet_ids = module.network.subnet_ids
}

resource "aws_db_instance" "this" {
  identifier                  = var.name
  engine                      = "postgres"
  engine_version              = var.postgres_version
  instance_class              = "db.t4g.micro"
  allocated_storage           = 20
  multi_az                    = var.multi_az
  db_name                     = "notes"
  username                    = "notes"
  manage_master_user_password = true
  db_subnet_group_name        = aws_db_subnet_group.this.name
  vpc_security_group_ids      = [aws_security_group.data.id]
  backup_retention_period     = 7
  skip_final_snapshot         = true
}

resource "aws_elasticache_subnet_group" "this" {
  name       = var.name
  subnet_ids = module.network.subnet_ids
}

resource "aws_elasticache_replication_group" "this" {
  replication_group_id = var.name
  description          = "Sessions"
  engine               = "valkey"
  node_type            = "cache.t4g.micro"
  subnet_group_name    = aws_elasticache_subnet_group.this.name
  security_group_ids   = [aws_security_group.data.id]
}

resource "aws_s3_bucket" "this" {
  bucket_prefix = "${var.name}-"
  force_destroy = true
}
