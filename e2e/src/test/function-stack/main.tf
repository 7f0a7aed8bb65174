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

resource "aws_sqs_queue" "dead" {
  message_retention_seconds = 1209600
}

resource "aws_sqs_queue" "jobs" {
  visibility_timeout_seconds = 60 * var.revision
  redrive_policy             = jsonencode({ deadLetterTargetArn = aws_sqs_queue.dead.arn, maxReceiveCount = 4 })
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = { Service = "sns.amazonaws.com" }, Action = "sqs:SendMessage", Resource = "*" }]
  })
}

resource "aws_sqs_queue" "ordered" {
  fifo_queue                  = true
  content_based_deduplication = true
  kms_master_key_id           = "alias/aws/sqs"
}

resource "aws_sns_topic" "jobs" {}

resource "aws_sns_topic_subscription" "jobs" {
  topic_arn            = aws_sns_topic.jobs.arn
  protocol             = "sqs"
  endpoint             = aws_sqs_queue.jobs.arn
  raw_message_delivery = true
}

resource "aws_dynamodb_table" "results" {
  name         = "results"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  attribute {
    name = "id"
    type = "S"
  }
  attribute {
    name = "revision"
    type = "S"
  }
  global_secondary_index {
    name            = "by-revision"
    hash_key        = "revision"
    projection_type = "ALL"
  }
  server_side_encryption {
    enabled = true
  }
}

resource "aws_iam_role" "function" {
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = { Service = "lambda.amazonaws.com" }, Action = "sts:AssumeRole" }]
  })
}

resource "aws_iam_role_policy_attachment" "function" {
  for_each   = toset(["service-role/AWSLambdaSQSQueueExecutionRole", "AmazonDynamoDBFullAccess"])
  role       = aws_iam_role.function.name
  policy_arn = "arn:aws:iam::aws:policy/${each.key}"
}

resource "aws_vpc" "main" {
  cidr_block = "10.7.0.0/16"
}

resource "aws_subnet" "main" {
  vpc_id     = aws_vpc.main.id
  cidr_block = "10.7.0.0/24"
}

resource "aws_security_group" "function" {
  vpc_id = aws_vpc.main.id
}

resource "aws_lambda_function" "store" {
  function_name                  = "store"
  role                           = aws_iam_role.function.arn
  runtime                        = "nodejs22.x"
  handler                        = "index.handler"
  filename                       = "code.zip"
  source_code_hash               = filebase64sha256("code.zip")
  timeout                        = 60
  publish                        = true
  reserved_concurrent_executions = 2
  environment {
    variables = { REVISION = var.revision }
  }
  vpc_config {
    subnet_ids         = [aws_subnet.main.id]
    security_group_ids = [aws_security_group.function.id]
  }
}

resource "aws_lambda_alias" "live" {
  name             = "live"
  function_name    = aws_lambda_function.store.function_name
  function_version = aws_lambda_function.store.version
}

resource "aws_lambda_permission" "topic" {
  function_name = aws_lambda_function.store.function_name
  qualifier     = aws_lambda_alias.live.name
  action        = "lambda:InvokeFunction"
  principal     = "sns.amazonaws.com"
  source_arn    = aws_sns_topic.jobs.arn
}

resource "aws_lambda_function_event_invoke_config" "store" {
  function_name          = aws_lambda_function.store.function_name
  maximum_retry_attempts = 0
}

resource "aws_lambda_event_source_mapping" "jobs" {
  event_source_arn = aws_sqs_queue.jobs.arn
  function_name    = aws_lambda_alias.live.arn
  batch_size       = var.revision
}

output "topic" {
  value = aws_sns_topic.jobs.arn
}
