import test from "ava";
import { parseMountInfo } from "../../../src/base/notation/mount-info.ts";
import { poolsFrozenLate } from "../../../src/features/standby/core/freeze-order.ts";

const MOUNTS = {
  root: "254:1 / / rw - ext4 /dev/vda1 rw",
  a: "0:50 / /run/skein-pools/a rw - btrfs /dev/loop0 rw",
  b: "0:60 / /run/skein-pools/b rw - btrfs /dev/loop1 rw",
  volumeOfA: "0:50 /live/db/data /var/lib/docker/volumes/db/_data rw - btrfs /dev/loop0 rw",
  lastOfB: "0:60 /last-mount /run/skein-pools/b/last-mount rw - btrfs /dev/loop1 rw",
  bind: "254:1 /srv/media /var/lib/docker/volumes/media/_data rw - ext4 /dev/vda1 rw",
  btrfsBind: "0:30 /@/srv /var/lib/docker/volumes/srv/_data rw - btrfs /dev/vdb rw",
  overlay: "0:70 / /var/lib/docker/overlay2/1/merged rw - overlay overlay rw",
};

function lateIn(...names: readonly (keyof typeof MOUNTS)[]): string {
  const table = names.map((name, index) => `${index + 2} 1 ${MOUNTS[name]}`).join("\n");
  return poolsFrozenLate(parseMountInfo(table))
    .map((point) => point.at(-1))
    .join();
}

test("poolsFrozenLate: only a later mount of a disk makes a pool late", (t) => {
  t.is(lateIn("root", "bind", "a", "b", "overlay", "volumeOfA"), "");
  t.is(lateIn("root", "a", "b", "bind"), "a,b");
  t.is(lateIn("root", "a", "btrfsBind", "b"), "a");
});

test("poolsFrozenLate: any later mount of the pool itself is enough", (t) => {
  t.is(lateIn("root", "a", "b", "bind", "volumeOfA"), "b");
  t.is(lateIn("root", "a", "b", "bind", "volumeOfA", "lastOfB"), "");
  t.is(lateIn("root", "b", "lastOfB", "bind"), "b");
});
