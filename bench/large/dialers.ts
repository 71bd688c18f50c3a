import type { ClientHttp2Session } from "node:http2";
import { createSecureContext } from "node:tls";
import { NodeRole } from "../../src/model/generated/types.ts";
import { forwardedMetadata } from "../../src/rpc/forwarded.ts";
import { Semaphore } from "../../src/system/async/semaphore.ts";
import type { Dialer } from "../../src/system/rpc.ts";
import type { Enrolment } from "./enrol.ts";
import { lightChannel, openConnection } from "./light-channel.ts";

const AGENTS_PER_CONNECTION = 200;

export interface AgentDialer extends Pick<Dialer, "certified"> {
  /** All agents share one thread, on which unlimited attempts would time each other out. */
  readonly connecting: Semaphore;
}

const handshakes = new Semaphore(32);

export function directDialer(key: string, cert: string): AgentDialer {
  const context = createSecureContext({ key, cert });
  return {
    connecting: handshakes,
    certified(address) {
      const session = openConnection(address, context);
      return { ...lightChannel(session), close: () => session.destroy() };
    },
  };
}

/** Creates dialers whose calls arrive as if a manager had forwarded them, which saves handshakes. */
export function sharedConnections({
  manager,
  clusterId,
}: Enrolment): (nodeId: string) => AgentDialer {
  const context = createSecureContext({ key: manager.key, cert: manager.certificate });
  const connecting = new Semaphore(128);
  const sessions = new Map<string, ClientHttp2Session>();
  const { signal } = new AbortController();
  let agentCount = 0;
  return (nodeId) => {
    const group = Math.floor(agentCount++ / AGENTS_PER_CONNECTION);
    const caller = { nodeId, role: NodeRole.WORKER, organization: clusterId };
    return {
      connecting,
      certified(address) {
        const key = `${group}/${address}`;
        let session = sessions.get(key);
        if (!session || session.closed || session.destroyed) {
          session = openConnection(address, context);
          sessions.set(key, session);
        }
        const metadata = {
          ...forwardedMetadata({ caller, remoteAddress: address, metadata: {}, signal }),
        };
        delete metadata["redirect"]; // Lets a follower forward the call.
        return lightChannel(session, metadata);
      },
    };
  };
}
