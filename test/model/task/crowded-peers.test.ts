import test from "ava";
import { crowdedPeers } from "../../../src/model/task/crowded-peers.ts";
import { STORE_HOST } from "../../../src/model/images/reference.ts";
import { peerKeys } from "../../../src/model/task/peers.ts";

/** Each row is "NAME NODE [IMAGE [VOLUME]]". Returns the names that share a node. */
function crowds(...rows: readonly string[]): readonly string[] {
  const services = rows.map((row) => {
    const [name = "", nodeId = "", image = "redis", volume = name] = row.split(" ");
    const keys = peerKeys("shop", `shop_${name}`, image);
    return { name, keys, storage: [volume], nodeIds: [nodeId] };
  });
  return crowdedPeers(services).map((each) => each.services.map(({ name }) => name).join(" "));
}

test("crowdedPeers: services with one image and their own data on one node are reported", (t) => {
  t.deepEqual(crowds("main n1", "replica1 n1", "replica2 n2"), ["main replica1"]);
});

test("crowdedPeers: different images, and services with only common data, are not", (t) => {
  t.deepEqual(crowds("cache n1 redis", "db n1 postgres"), []);
  t.deepEqual(crowds("web n1 app uploads", "worker n1 app uploads"), []);
});

test("crowdedPeers: two numbered series of one image are checked separately", (t) => {
  t.deepEqual(crowds("db1 n1", "db2 n2", "watch1 n1", "watch2 n2"), []);
  t.deepEqual(crowds("db1 n1", "db2 n2", "watch1 n2", "watch2 n2"), ["watch1 watch2"]);
});

test("crowdedPeers: builds are compared by digest, and a registry's images by tag", (t) => {
  const built = (name: string, digest: string): string =>
    `${name} n1 ${STORE_HOST}/shop-${name}@sha256:${digest}`;
  t.deepEqual(crowds(built("a", "1"), built("b", "1"), built("c", "2")), ["a b"]);
  t.deepEqual(crowds("a n1 redis:7@sha256:1", "b n1 redis:7@sha256:2"), ["a b"]);
});
