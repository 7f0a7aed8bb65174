output "cloud_map_url" {
  description = "GET /cgi-bin/upstream names a task of dns-back."
  value       = "http://${aws_lb.network.dns_name}:${aws_lb_listener.front["dns"].port}"
}

output "service_connect_url" {
  description = "GET /cgi-bin/upstream names a task of connect-back."
  value       = "http://${aws_lb.network.dns_name}:${aws_lb_listener.front["connect"].port}"
}

output "https_url" {
  value = "https://${aws_lb.application.dns_name}:${aws_lb_listener.https.port}"
}

output "redirect_url" {
  value = "http://${aws_lb.application.dns_name}:${aws_lb_listener.http.port}"
}

output "cluster" {
  value = aws_ecs_cluster.main.name
}

output "namespace" {
  description = "For DiscoverInstances, with the service names back and front."
  value       = aws_service_discovery_private_dns_namespace.main.name
}

output "codedeploy" {
  description = "For 'aws ecs deploy' or CreateDeployment."
  value = {
    application      = aws_codedeploy_app.main.name
    deployment_group = aws_codedeploy_deployment_group.main.deployment_group_name
    service          = aws_ecs_service.blue_green.name
    task_definition  = aws_ecs_task_definition.app["blue-green"].arn
  }
}
