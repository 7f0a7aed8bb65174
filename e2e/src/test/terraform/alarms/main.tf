terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

resource "aws_sns_topic" "ops" {
  name_prefix  = "ops"
  display_name = "Operations"
  tags         = { Team = "ops" }
}

resource "aws_sns_topic_subscription" "mail" {
  topic_arn = aws_sns_topic.ops.arn
  protocol  = "email"
  endpoint  = "ops@example.com"
}

resource "aws_cloudwatch_metric_alarm" "slow" {
  alarm_name          = "${aws_sns_topic.ops.name}-slow"
  namespace           = "Shop"
  metric_name         = "Latency"
  dimensions          = { Page = "cart" }
  extended_statistic  = "p99"
  period              = 60
  evaluation_periods  = 3
  datapoints_to_alarm = 2
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0.5
  alarm_actions       = [aws_sns_topic.ops.arn]
  tags                = { Team = "ops" }
}

resource "aws_cloudwatch_metric_alarm" "errors" {
  alarm_name          = "${aws_sns_topic.ops.name}-errors"
  evaluation_periods  = 1
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0
  treat_missing_data  = "notBreaching"

  metric_query {
    id          = "rate"
    expression  = "errors / 60"
    return_data = true
  }

  metric_query {
    id = "errors"
    metric {
      namespace   = "Shop"
      metric_name = "Errors"
      period      = 60
      stat        = "Sum"
    }
  }
}

resource "aws_cloudwatch_composite_alarm" "any" {
  alarm_name    = "${aws_sns_topic.ops.name}-any"
  alarm_rule    = "ALARM(${aws_cloudwatch_metric_alarm.slow.alarm_name}) OR ALARM(${aws_cloudwatch_metric_alarm.errors.alarm_name})"
  alarm_actions = [aws_sns_topic.ops.arn]
}
