terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {}

resource "aws_iam_role" "backup" {
  name = "terraform-backup"
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRole"
      Principal = { Service = "backup.amazonaws.com" }
    }]
  })
}

resource "aws_iam_role_policy_attachment" "backup" {
  for_each   = toset(["Backup", "Restores"])
  role       = aws_iam_role.backup.name
  policy_arn = "arn:aws:iam::aws:policy/service-role/AWSBackupServiceRolePolicyFor${each.key}"
}

resource "aws_backup_vault" "main" {
  name          = "main"
  force_destroy = true
  tags          = { team = "shop" }
}

resource "aws_backup_plan" "main" {
  name = "main"
  tags = { team = "shop" }

  rule {
    rule_name         = "daily"
    target_vault_name = aws_backup_vault.main.name
    schedule          = "cron(0 3 * * ? *)"

    lifecycle {
      delete_after = 14
    }
  }

  rule {
    rule_name                    = "monthly"
    target_vault_name            = aws_backup_vault.main.name
    schedule                     = "cron(0 4 1 * ? *)"
    schedule_expression_timezone = "Europe/Berlin"
    start_window                 = 120
    completion_window            = 360
    recovery_point_tags          = { kind = "monthly" }

    lifecycle {
      cold_storage_after = 30
      delete_after       = 365
    }
  }

  rule {
    rule_name         = "defaults"
    target_vault_name = aws_backup_vault.main.name
  }
}

resource "aws_efs_file_system" "data" {}

resource "aws_backup_selection" "by_arn" {
  name         = "by-arn"
  plan_id      = aws_backup_plan.main.id
  iam_role_arn = aws_iam_role.backup.arn
  resources    = [aws_efs_file_system.data.arn]
}

resource "aws_backup_selection" "by_tag" {
  name         = "by-tag"
  plan_id      = aws_backup_plan.main.id
  iam_role_arn = aws_iam_role.backup.arn

  selection_tag {
    type  = "STRINGEQUALS"
    key   = "backup"
    value = "daily"
  }
}

resource "aws_backup_selection" "by_condition" {
  name          = "by-condition"
  plan_id       = aws_backup_plan.main.id
  iam_role_arn  = aws_iam_role.backup.arn
  resources     = ["*"]
  not_resources = ["arn:aws:elasticfilesystem:*:*:file-system/*"]

  condition {
    string_like {
      key   = "aws:ResourceTag/stage"
      value = "prod*"
    }
  }
}
