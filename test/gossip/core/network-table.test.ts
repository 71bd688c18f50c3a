import test from "ava";
import { NetworkTable } from "../../../src/gossip/core/network-table.ts";
import {
  NetworkdbNetworkEvent_Type,
  NetworkdbNodeEvent_Type,
  makeNetworkdbNetworkEvent,
  makeNetworkdbNodeEvent,
  type NetworkdbNetworkEvent,
} from "../../../src/model/generated/types.ts";

function event(type: "JOIN" | "LEAVE", lTime: number, networkId = "net"): NetworkdbNetworkEvent {
  const eventType = NetworkdbNetworkEvent_Type[type];
  return makeNetworkdbNetworkEvent({ type: eventType, lTime, nodeName: "a", networkId });
}

function networksIn(table: NetworkTable): readonly string[] {
  return table
    .localState()
    .networks.map(({ nodeName, networkId, leaving, lTime }) =>
      [nodeName, networkId, lTime, leaving ? "leaving" : "there"].join(" "),
    );
}

test("NetworkTable: rebroadcasts new events but not duplicate or stale ones", (t) => {
  const table = new NetworkTable("self");

  t.true(table.networkEvent(event("JOIN", 5), true, 0));
  t.false(table.networkEvent(event("JOIN", 5), true, 0));
  t.false(table.networkEvent(event("LEAVE", 4), true, 0));
  t.true(table.networkEvent(event("LEAVE", 6), true, 0));
  t.false(table.networkEvent(event("JOIN", 5), true, 0));
  t.deepEqual(networksIn(table), ["a net 6 leaving"]);
});

test("NetworkTable: ignores unknown nodes and leaves without a prior join", (t) => {
  const table = new NetworkTable("self");

  t.false(table.networkEvent(event("JOIN", 5), false, 0));
  t.false(table.networkEvent(event("LEAVE", 5), true, 0));
  t.deepEqual(networksIn(table), []);
});

test("NetworkTable: merge adopts a peer's entries and advances the clock", (t) => {
  const [table, other] = [new NetworkTable("self"), new NetworkTable("other")];
  other.networkEvent(event("JOIN", 5), true, 0);
  other.networkEvent(event("JOIN", 6, "gone"), true, 0);
  other.networkEvent(event("LEAVE", 7, "gone"), true, 0);
  table.networkEvent(event("JOIN", 2, "gone"), true, 0);
  table.merge(other.localState(), () => true, 0);

  t.deepEqual([...networksIn(table)].sort(), ["a gone 7 leaving", "a net 5 there"]);
  t.true(table.localState().lTime > 7);
  t.true(table.ownLeave().lTime > 8);
});

test("NetworkTable: a node's leave removes its networks and is rebroadcast once", (t) => {
  const table = new NetworkTable("self");
  table.networkEvent(event("JOIN", 5), true, 0);
  const leave = makeNetworkdbNodeEvent({
    type: NetworkdbNodeEvent_Type.LEAVE,
    lTime: 9,
    nodeName: "a",
  });

  t.true(table.nodeEvent(leave, true));
  t.false(table.nodeEvent(leave, true));
  t.deepEqual(networksIn(table), []);
});

test("NetworkTable: prunes former members and tombstones older than 30 minutes", (t) => {
  const table = new NetworkTable("self");
  table.networkEvent(event("JOIN", 5), true, 0);
  table.networkEvent(event("JOIN", 6, "other"), true, 0);
  table.networkEvent(event("LEAVE", 7), true, 1_000);
  table.prune(() => true, 1_800_999);
  t.is(networksIn(table).length, 2);
  table.prune(() => true, 1_801_000);
  t.deepEqual(networksIn(table), ["a other 6 there"]);
  table.prune(() => false, 0);
  t.deepEqual(networksIn(table), []);
});

test("NetworkTable: ignores peers' events about the local member", (t) => {
  const table = new NetworkTable("self");
  const joined = table.ownPresence("net", true);
  const falseLeave = { ...joined, type: NetworkdbNetworkEvent_Type.LEAVE, lTime: joined.lTime + 5 };
  t.false(table.networkEvent(falseLeave, true, 0));
  table.networkEvent(event("JOIN", 3), true, 0);

  t.deepEqual(table.presenceOf("self", "net"), joined);
  t.deepEqual(table.nodesOn("net"), ["a"]);
  t.is(networksIn(table).length, 2);
  t.true(table.ownPresence("net", false).lTime > falseLeave.lTime);
  t.is(table.presenceOf("self", "net"), undefined);
});
