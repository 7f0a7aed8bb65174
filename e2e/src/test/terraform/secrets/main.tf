terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {}

variable "revision" {
  description = "Another value changes each resource in place."
  type        = string
  default     = "1"
}

resource "aws_kms_key" "stack" {
  description             = "Revision ${var.revision}"
  enable_key_rotation     = true
  deletion_window_in_days = 7
  tags                    = { "revision-${var.revision}" = "yes" }
}

resource "aws_kms_key_policy" "stack" {
  key_id = aws_kms_key.stack.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { AWS = "arn:aws:iam::${data.aws_kms_key.default.aws_account_id}:root" }
      Action    = "kms:*"
      Resource  = "*"
    }]
  })
}

resource "aws_kms_alias" "stack" {
  name          = "alias/stack"
  target_key_id = aws_kms_key.stack.key_id
}

resource "aws_kms_ciphertext" "token" {
  key_id    = aws_kms_key.stack.key_id
  plaintext = "token"
}

data "aws_kms_secrets" "token" {
  secret {
    name    = "token"
    payload = aws_kms_ciphertext.token.ciphertext_blob
  }
}

data "aws_kms_alias" "default" {
  name = "alias/aws/ssm"
}

data "aws_kms_key" "default" {
  key_id = data.aws_kms_alias.default.target_key_arn
}

resource "aws_ssm_parameter" "token" {
  name        = "/stack/token"
  description = "Revision ${var.revision}"
  type        = "SecureString"
  key_id      = aws_kms_alias.stack.name
  value       = "token-${var.revision}"
  tags        = { "revision-${var.revision}" = "yes" }
}

resource "aws_ssm_parameter" "hosts" {
  name            = "stack-hosts"
  type            = "StringList"
  allowed_pattern = "^[a-z0-9,]+$"
  insecure_value  = "a,b${var.revision}"
}

resource "aws_secretsmanager_secret" "database" {
  name_prefix = "stack/database-"
  kms_key_id  = aws_kms_key.stack.arn
  description = "Revision ${var.revision}"
  tags        = { "revision-${var.revision}" = "yes" }
}

resource "aws_secretsmanager_secret_version" "database" {
  secret_id     = aws_secretsmanager_secret.database.id
  secret_string = jsonencode({ username = "app", password = "password-${var.revision}" })
}

resource "aws_secretsmanager_secret" "temporary" {
  name                    = "stack/temporary"
  recovery_window_in_days = 0
}

data "aws_ssm_parameter" "image" {
  name = "/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id"
}

data "aws_secretsmanager_secret_version" "database" {
  secret_id  = aws_secretsmanager_secret.database.id
  version_id = aws_secretsmanager_secret_version.database.version_id
}

resource "aws_ecs_task_definition" "app" {
  family             = "stack-secrets"
  execution_role_arn = "arn:aws:iam::111122223333:role/ecsTaskExecutionRole"
  container_definitions = jsonencode([{
    name   = "app"
    image  = "gantry-sample:latest"
    memory = 32
    secrets = [
      { name = "PASSWORD", valueFrom = "${aws_secretsmanager_secret.database.arn}:password::" },
      { name = "TOKEN", valueFrom = aws_ssm_parameter.token.arn },
    ]
  }])
}
