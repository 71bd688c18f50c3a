# The server applies the whole update or none of it, so the names are never without an address.
set -euf
: "${SKEIN_ENTRY:?}"

send() {
  printf 'server %s\nzone %s\n%s\nsend\n' "$SERVER" "$ZONE" "$1" | nsupdate -v -t 10 -k /run/secrets/key
}

changes() {
  for name in $NAMES; do
    echo "update delete $name A"
    echo "update delete $name AAAA"
    for address in $SKEIN_ENTRY; do
      case $address in *:*) type=AAAA ;; *) type=A ;; esac
      echo "update add $name $TTL $type $address"
    done
  done
}
send "$(changes)"

# A server ignores the addresses of a name that has a CNAME record, and still reports success.
for name in $NAMES; do
  send "prereq nxrrset $name CNAME" && continue
  echo "Cannot confirm $name. YXRRSET means that it has a CNAME record: delete that, or remove the name from NAMES" >&2
  exit 1
done

echo "$NAMES: $SKEIN_ENTRY"
