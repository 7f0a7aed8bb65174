terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {}

data "aws_iam_policy_document" "tasks" {
  statement {
    actions = ["sts:AssumeRole"]
    principals {
      type        = "Service"
      identifiers = ["ecs-tasks.amazonaws.com", "ec2.amazonaws.com"]
    }
  }
}

data "aws_iam_policy_document" "read" {
  statement {
    sid       = "Read"
    actions   = ["ssm:GetParameter*"]
    resources = ["arn:aws:ssm:*:*:parameter/a+b c/100%/&{aws:username}/*"]
  }
}

data "aws_iam_policy" "execution" {
  arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
}

data "aws_iam_policy" "by_name" {
  name = "AmazonECS_FullAccess"
}

resource "aws_iam_policy" "read" {
  name_prefix = "read-"
  path        = "/stack/"
  description = "Reads parameters"
  policy      = data.aws_iam_policy_document.read.json
  tags        = { team = "web" }
}

resource "aws_iam_role" "task" {
  name_prefix          = "task-"
  path                 = "/stack/"
  description          = "Runs tasks"
  assume_role_policy   = data.aws_iam_policy_document.tasks.json
  permissions_boundary = aws_iam_policy.read.arn
  max_session_duration = 7200
  tags                 = { team = "web" }
}

resource "aws_iam_role_policy" "task" {
  role   = aws_iam_role.task.id
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_iam_role_policy_attachment" "task" {
  for_each   = { aws = data.aws_iam_policy.execution.arn, own = aws_iam_policy.read.arn }
  role       = aws_iam_role.task.name
  policy_arn = each.value
}

resource "aws_iam_instance_profile" "worker" {
  name_prefix = "worker-"
  role        = aws_iam_role.task.name
  tags        = { team = "web" }
}

resource "aws_iam_service_linked_role" "scaling" {
  aws_service_name = "autoscaling.amazonaws.com"
  custom_suffix    = "stack"
}

resource "aws_iam_openid_connect_provider" "ci" {
  url             = "https://ci.example.com/tokens"
  client_id_list  = ["sts.amazonaws.com"]
  thumbprint_list = ["0123456789abcdef0123456789abcdef01234567"]
  tags            = { team = "web" }
}

resource "aws_iam_user" "deployer" {
  name = "Deployer"
  tags = { team = "web" }
}

resource "aws_iam_access_key" "deployer" {
  user   = aws_iam_user.deployer.name
  status = "Inactive"
}

resource "aws_iam_user_policy" "deployer" {
  user   = aws_iam_user.deployer.name
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_iam_group" "deployers" {
  name = "Deployers"
}

resource "aws_iam_group_policy_attachment" "deployers" {
  group      = aws_iam_group.deployers.name
  policy_arn = data.aws_iam_policy.by_name.arn
}

resource "aws_iam_user_group_membership" "deployer" {
  user   = aws_iam_user.deployer.name
  groups = [aws_iam_group.deployers.name]
}
