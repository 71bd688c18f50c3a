import { once } from "node:events";
import http2 from "node:http2";
import tls from "node:tls";
import test from "ava";
import {
  NodeRole,
  makeHeartbeatRequest,
  makeHeartbeatResponse,
} from "../../src/model/generated/types.ts";
import { grpcDialer } from "../../src/rpc/dialer.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import { serve } from "../../src/system/rpc.ts";
import { DispatcherService } from "../../src/wire/generated/services.ts";
import {
  certificates,
  credentials,
  dial,
  framed,
  listen,
  manager,
  rawCall,
  root,
  until,
  worker,
} from "./lab.ts";
import { heartbeat, openSession, session } from "./routes.ts";

test("renewal: new calls use the new certificate, and open streams continue", async (t) => {
  const callers: (string | undefined)[] = [];
  const beat = serve(DispatcherService.Heartbeat, async (_request, { caller }) => {
    callers.push(caller?.nodeId);
    return makeHeartbeatResponse();
  });
  const { address } = await listen(t, { routes: [beat, session] });
  let current = await credentials("before", NodeRole.WORKER);
  const channel = grpcDialer(() => current).certified(address);
  t.teardown(() => channel.close());
  await heartbeat(channel);
  const stream = await openSession(channel);
  let isOpen = true;
  const ended = stream.next().catch(() => (isOpen = false));

  current = await credentials("after", NodeRole.WORKER);
  await heartbeat(channel);
  await heartbeat(channel);
  t.deepEqual(callers, ["before", "after", "after"]);
  t.true(isOpen);
  channel.close();
  await ended;
  t.false(isOpen, "closing the channel also ends calls on the old connection");
});

test("renewal: accepts a peer without ALPN, like a Docker Engine after renewal", async (t) => {
  const beat = serve(DispatcherService.Heartbeat, async () => makeHeartbeatResponse());
  const { address } = await listen(t, { routes: [beat] });
  const [host, port] = address.split(":");
  const socket = tls.connect({
    host,
    port: Number(port),
    servername: "swarm-manager",
    ca: root.certificate,
    cert: worker.certificate,
    key: worker.key,
  });
  await once(socket, "secureConnect");
  t.is(socket.alpnProtocol, false);
  const peer = http2.connect(`https://${address}`, { createConnection: () => socket });
  t.teardown(() => peer.destroy());

  const body = framed(DispatcherService.Heartbeat.request.encode(makeHeartbeatRequest()));
  t.is((await rawCall(peer, DispatcherService.Heartbeat.path, body)).status, "0");
});

/** Issues credentials from a new root that is cross-signed by the current one. */
async function crossSignedNode(
  nodeId: string,
  role: NodeRole,
  trusts: string,
): Promise<NodeCredentials> {
  const next = await certificates.createRoot();
  const node = await credentials(nodeId, role, { signer: next, trusts });
  const intermediate = await certificates.crossSign(root, next.certificate);
  return { ...node, certificate: node.certificate + intermediate };
}

test("renewal: during root rotation, nodes of both roots can connect", async (t) => {
  const beat = serve(DispatcherService.Heartbeat, async () => makeHeartbeatResponse());
  const old = await credentials("old", NodeRole.WORKER);
  const newManager = await crossSignedNode("new manager", NodeRole.MANAGER, root.certificate);
  const newWorker = await crossSignedNode("new worker", NodeRole.WORKER, root.certificate);
  const foreign = await credentials("stranger", NodeRole.WORKER, {
    signer: await certificates.createRoot(),
  });

  for (const current of [manager, newManager]) {
    const { address } = await listen(t, { routes: [beat], credentials: current });
    for (const from of [old, newWorker]) {
      await t.notThrowsAsync(heartbeat(dial(t, from, address)));
    }
    await t.throwsAsync(heartbeat(dial(t, foreign, address)), {
      message: /another root|by this cluster's root/,
    });
  }
});

test("renewal: switching to the new root disconnects only nodes with old certificates", async (t) => {
  const next = await certificates.createRoot();
  const intermediate = await certificates.crossSign(root, next.certificate);
  const issueFromNext = async (nodeId: string, role: NodeRole): Promise<NodeCredentials> => {
    const node = await credentials(nodeId, role, { signer: next });
    return { ...node, certificate: node.certificate + intermediate };
  };
  const [server, renewed] = [
    await issueFromNext("m", NodeRole.MANAGER),
    await issueFromNext("renewed", NodeRole.WORKER),
  ];
  const { server: rpc, address } = await listen(t, { routes: [session], credentials: server });
  const streams: { isOpen: boolean }[] = [];
  for (const from of [renewed, await credentials("late", NodeRole.WORKER)]) {
    const stream = await openSession(dial(t, from, address));
    const state = { isOpen: true };
    stream.next().catch(() => (state.isOpen = false));
    streams.push(state);
  }

  rpc.setCredentials({ ...server, root: next.certificate });
  await until(
    () => streams[1]?.isOpen === false,
    "the node with the old certificate to be disconnected",
  );
  t.true(streams[0]?.isOpen);
});
