import test from "ava";
import { NetworkTable } from "../../src/gossip/core/network-table.ts";
import type { TableEntry } from "../../src/gossip/core/local-tables.ts";
import { partsOf } from "../../src/gossip/networkdb-messages.ts";
import { Publisher, type PublishedState } from "../../src/gossip/publisher.ts";
import {
  NetworkdbGossipMessage_Type,
  NetworkdbNetworkEvent_Type,
  NetworkdbTableEvent_Type,
  makeNetworkdbBulkSyncMessage,
  makeNetworkdbNetworkEvent,
  makeNetworkdbTableEvent,
} from "../../src/model/generated/types.ts";
import {
  NetworkdbBulkSyncMessageCodec,
  NetworkdbCompoundMessageCodec,
  NetworkdbGossipMessageCodec,
  NetworkdbNetworkEventCodec,
  NetworkdbTableEventCodec,
} from "../../src/wire/generated/codecs.ts";
import { Simulation } from "../simulator/simulation.ts";

const TYPE = NetworkdbGossipMessage_Type;

/** Flattens a message into one line per event. */
function describeMessage(payload: Uint8Array): readonly string[] {
  const { type, data } = NetworkdbGossipMessageCodec.decode(payload);
  switch (type) {
    case TYPE.COMPOUND:
      return NetworkdbCompoundMessageCodec.decode(data).messages.flatMap((part) =>
        describeMessage(part.payload),
      );
    case TYPE.NETWORK_EVENT: {
      const event = NetworkdbNetworkEventCodec.decode(data);
      return [`${event.nodeName} is on ${event.networkId}`];
    }
    case TYPE.BULK_SYNC: {
      const bulk = NetworkdbBulkSyncMessageCodec.decode(data);
      const about = bulk.networks.join(" ");
      return [
        `${bulk.unsolicited ? "unsolicited sync" : "sync"} of ${about}`,
        ...describeMessage(bulk.payload),
      ];
    }
    case TYPE.TABLE_EVENT: {
      const { type: eventType, key, networkId, value } = NetworkdbTableEventCodec.decode(data);
      const verb = eventType === NetworkdbTableEvent_Type.DELETE ? "no" : "a";
      return [`${verb} ${key}=${value.join()} in ${networkId}`];
    }
    default:
      return [`type ${type}`];
  }
}

/** Runs a publisher and records its messages. Sends to nodes in `unreachable` fail. */
function setUp() {
  const sim = new Simulation(1);
  const { clock } = sim.process("m1");
  const table = new NetworkTable("self");
  const networks = new Map<string, readonly TableEntry[]>();
  const messages: string[] = [];
  const announced: string[] = [];
  const syncTimes: number[] = [];
  const unreachable = new Set<string>();
  const publisher = new Publisher({
    clock,
    node: "self",
    table,
    published: (): PublishedState => ({ version: 10, networks }),
    announce: ({ type, networkId }) => {
      const { JOIN } = NetworkdbNetworkEvent_Type;
      announced.push(`${type === JOIN ? "joins" : "leaves"} ${networkId}`);
    },
    tell: async (node, payload) => {
      await Promise.resolve();
      if (unreachable.has(node)) return false;
      messages.push(...describeMessage(payload).map((line) => `${node}: ${line}`));
      for (const { type, data } of partsOf(payload)) {
        if (type === TYPE.BULK_SYNC)
          syncTimes.push(NetworkdbBulkSyncMessageCodec.decode(data).lTime);
      }
      return true;
    },
  });
  const addEngine = (node: string, networkId: string): void => {
    const type = NetworkdbNetworkEvent_Type.JOIN;
    const event = makeNetworkdbNetworkEvent({ type, lTime: 5, nodeName: node, networkId });
    table.networkEvent(event, true, 0);
    publisher.schedulePublish();
  };
  const controller = new AbortController();
  const running = publisher.run(controller.signal);
  const takeMessages = async (): Promise<readonly string[]> => {
    await sim.advance(3_000);
    return messages.splice(0);
  };
  const end = async (): Promise<void> => {
    controller.abort();
    await sim.finish(running);
  };
  return {
    sim,
    publisher,
    networks,
    announced,
    unreachable,
    addEngine,
    takeMessages,
    syncTimes,
    end,
  };
}

function entry(key: string, byte: number): TableEntry {
  return { table: "endpoint_table", key, value: Uint8Array.of(byte) };
}

test.serial("Publisher: an engine receives a full sync, then incremental updates", async (t) => {
  const { networks, announced, addEngine, takeMessages, publisher, end } = setUp();
  networks.set("net", [entry("a", 1)]);
  networks.set("other", [entry("x", 9)]);
  addEngine("e1", "net");
  t.deepEqual(await takeMessages(), [
    "e1: self is on net",
    "e1: unsolicited sync of net",
    "e1: a a=1 in net",
  ]);
  t.deepEqual(announced, ["joins net", "joins other"]);
  t.deepEqual(await takeMessages(), []);

  networks.set("net", [entry("a", 1), entry("b", 2)]);
  t.deepEqual(await takeMessages(), ["e1: self is on net", "e1: sync of net", "e1: a b=2 in net"]);
  networks.set("net", [entry("b", 2)]);
  t.deepEqual(await takeMessages(), ["e1: self is on net", "e1: sync of net", "e1: no a=1 in net"]);

  addEngine("e2", "net");
  t.deepEqual(await takeMessages(), [
    "e2: self is on net",
    "e2: unsolicited sync of net",
    "e2: no a=1 in net",
    "e2: a b=2 in net",
  ]);
  t.false(publisher.isIdle);
  networks.clear();
  t.deepEqual(await takeMessages(), []);
  t.deepEqual(announced.slice(2), ["leaves net", "leaves other"]);
  t.true(publisher.isIdle);
  await end();
});

test.serial("Publisher: a failed send is retried as a full sync", async (t) => {
  const { networks, unreachable, addEngine, takeMessages, end } = setUp();
  networks.set("net", [entry("a", 1)]);
  unreachable.add("e1");
  addEngine("e1", "net");
  t.deepEqual(await takeMessages(), []);
  unreachable.clear();
  t.deepEqual(await takeMessages(), [
    "e1: self is on net",
    "e1: unsolicited sync of net",
    "e1: a a=1 in net",
  ]);
  await end();
});

test.serial("Publisher: responds to a bulk sync request, even for unknown networks", async (t) => {
  const { sim, networks, publisher, addEngine, takeMessages, end } = setUp();
  networks.set("net", [entry("a", 1)]);
  addEngine("e1", "net");
  await takeMessages();
  const request = { unsolicited: true, nodeName: "e1", networks: ["net", "unknown"], lTime: 77 };
  publisher.bulkSync(makeNetworkdbBulkSyncMessage(request));
  publisher.bulkSync(makeNetworkdbBulkSyncMessage({ nodeName: "e2", networks: ["net"] }));
  await sim.advance(1);

  t.deepEqual(await takeMessages(), [
    "e1: self is on net",
    "e1: sync of net unknown",
    "e1: a a=1 in net",
  ]);
  await end();
});

test.serial("Publisher: republishes an entry that a previous leader overwrote", async (t) => {
  const { networks, publisher, addEngine, takeMessages, end } = setUp();
  networks.set("net", [entry("a", 1)]);
  addEngine("e1", "net");
  await takeMessages();
  const older = makeNetworkdbTableEvent({
    type: NetworkdbTableEvent_Type.CREATE,
    nodeName: "older",
    lTime: 500,
    networkId: "net",
    tableName: "endpoint_table",
    key: "a",
    value: Uint8Array.of(0),
  });
  publisher.tableEvent(older, true);
  t.deepEqual(await takeMessages(), [
    "e1: self is on net",
    "e1: unsolicited sync of net",
    "e1: a a=1 in net",
  ]);
  publisher.tableEvent(older, true);
  t.deepEqual(await takeMessages(), []);
  await end();
});

test.serial(
  "Publisher: the response to a bulk sync has a later time than the request",
  async (t) => {
    const { publisher, takeMessages, syncTimes, end } = setUp();
    const request = { unsolicited: true, nodeName: "e1", networks: ["net"], lTime: 77 };
    publisher.bulkSync(makeNetworkdbBulkSyncMessage(request));
    await takeMessages();
    t.deepEqual(syncTimes, [78]);
    await end();
  },
);

test.serial("Publisher: republishAll repeats the full sync", async (t) => {
  const { networks, publisher, addEngine, takeMessages, end } = setUp();
  networks.set("net", [entry("a", 1)]);
  addEngine("e1", "net");
  const all = await takeMessages();
  publisher.republishAll();
  t.deepEqual(await takeMessages(), all);
  await end();
});

test.serial("Publisher: an engine is not asked for its tables just after a join", async (t) => {
  const { networks, publisher, addEngine, takeMessages, end } = setUp();
  networks.set("net", [entry("a", 1)]);
  publisher.noteJoin("e1");
  addEngine("e1", "net");
  t.deepEqual(await takeMessages(), ["e1: self is on net", "e1: sync of net", "e1: a a=1 in net"]);
  publisher.republishTo("e1");
  t.true((await takeMessages()).includes("e1: unsolicited sync of net"));
  await end();
});
