variable "name" {
  description = "Prefix of all names."
  type        = string
  default     = "notes"
}

variable "image" {
  description = "The image of examples/notes."
  type        = string
  default     = "gantry-notes:latest"
}

variable "postgres_version" {
  type    = string
  default = "17"
}

variable "multi_az" {
  type    = bool
  default = false
}
