variable "zone" {
  description = "The name of an existing public hosted zone."
  type        = string
}

variable "name" {
  description = "The site is https://NAME.ZONE."
  type        = string
}

variable "image" {
  description = "An image with busybox."
  type        = string
  default     = "public.ecr.aws/docker/library/busybox:stable"
}
