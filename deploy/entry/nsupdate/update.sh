# The server applies the whole update or none of it, so the names are never without an address.
set -euf
: "${SKEIN_ENTRY:?}"

{
  echo "server $SERVER"
  echo "zone $ZONE"
  for name in $NAMES; do
    echo "update delete $name A"
    echo "update delete $name AAAA"
    for address in $SKEIN_ENTRY; do
      case $address in *:*) type=AAAA ;; *) type=A ;; esac
      echo "update add $name $TTL $type $address"
    done
  done
  echo send
} | nsupdate -v -t 10 -k /run/secrets/key

echo "$NAMES: $SKEIN_ENTRY"
