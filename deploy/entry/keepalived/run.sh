set -eu

# A keepalived that is killed leaves the address on its host, beside the host that takes it over.
release() {
  for holder in $(ip -o -4 address show to "$ADDRESS/32" | awk '{ print $2 }'); do
    ip address del "$ADDRESS/32" dev "$holder"
  done
}
release
trap release EXIT

route=$(ip -o route get "$ADDRESS")
case $route in *" via "*) echo "$ADDRESS is not in a subnet of this host" >&2 && exit 1 ;; esac
interface=$(echo "$route" | sed 's/.* dev \([^ ]*\).*/\1/')
last_byte=$(echo "$route" | sed 's/.* src [0-9.]*\.\([0-9]*\).*/\1/')

cat > /tmp/keepalived.conf <<END
global_defs {
  enable_script_security
  script_user root
  # After a partition, neighbours may have the other host in their ARP caches.
  vrrp_garp_master_refresh 10
}
vrrp_script site {
  script "/usr/bin/curl --silent --max-time 2 --output /dev/null http://127.0.0.1:$PORT/"
  interval 3
  fall 3
  init_fail
}
vrrp_instance entry {
  interface $interface
  virtual_router_id $ROUTER_ID
  # Hosts with close priorities would take over at the same moment.
  priority $((last_byte * 37 % 200 + 50))
  # A host that returns leaves the address where it is, because each move breaks connections.
  state BACKUP
  nopreempt
  virtual_ipaddress {
    # With /32, the host never uses it as the source of the cluster's own traffic.
    $ADDRESS/32
  }
  track_script {
    site
  }
}
END

keepalived --dont-fork --log-console --no-syslog --vrrp --use-file /tmp/keepalived.conf &
trap 'kill $!; wait $!; exit' TERM INT
wait $!
