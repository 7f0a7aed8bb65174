variable "name" {
  description = "Prefix of all names."
  type        = string
  default     = "web"
}

variable "vpc_cidr" {
  type    = string
  default = "10.10.0.0/16"
}

variable "listener_port" {
  type    = number
  default = 80
}

variable "container_port" {
  type    = number
  default = 8080
}
