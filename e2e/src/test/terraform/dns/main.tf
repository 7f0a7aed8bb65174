terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {}

resource "aws_vpc" "main" {
  count      = 2
  cidr_block = "10.${count.index}.0.0/16"
}

resource "aws_subnet" "main" {
  vpc_id     = aws_vpc.main[0].id
  cidr_block = "10.0.0.0/24"
}

resource "aws_lb" "main" {
  name               = "named"
  load_balancer_type = "network"
  internal           = true
  subnets            = [aws_subnet.main.id]
}

resource "aws_route53_zone" "public" {
  name          = "example.test"
  force_destroy = true
  tags          = { team = "web" }
}

resource "aws_route53_zone" "private" {
  name          = "app.internal"
  force_destroy = true

  dynamic "vpc" {
    for_each = aws_vpc.main
    content {
      vpc_id = vpc.value.id
    }
  }
}

data "aws_route53_zone" "public" {
  name = aws_route53_zone.public.name
  tags = aws_route53_zone.public.tags_all

  depends_on = [aws_route53_zone.public]
}

resource "aws_route53_record" "apex" {
  zone_id = data.aws_route53_zone.public.zone_id
  name    = "example.test"
  type    = "A"

  alias {
    name                   = aws_lb.main.dns_name
    zone_id                = aws_lb.main.zone_id
    evaluate_target_health = true
  }
}

resource "aws_route53_record" "wildcard" {
  zone_id = aws_route53_zone.public.zone_id
  name    = "*"
  type    = "TXT"
  ttl     = 300
  records = ["v=spf1 -all", "first\"\"second"]
}

resource "aws_route53_record" "weighted" {
  count          = 2
  zone_id        = aws_route53_zone.private.zone_id
  name           = "db"
  type           = "A"
  ttl            = 5
  records        = ["10.0.0.1${count.index}"]
  set_identifier = "replica ${count.index}"

  weighted_routing_policy {
    weight = count.index
  }
}

# As for the DNS validation of a certificate. ACM issues none without TLS.
resource "aws_route53_record" "validation" {
  zone_id         = aws_route53_zone.public.zone_id
  name            = "_0a1b.shop.example.test."
  type            = "CNAME"
  records         = ["_0a1b.acm-validations.invalid."]
  ttl             = 60
  allow_overwrite = true
}
