export const FORWARDING_OFF =
  "IP forwarding is off, so no request reaches a container: run 'sysctl -w net.ipv4.ip_forward=1', and correct /etc/sysctl.d";
