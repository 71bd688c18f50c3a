import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

export interface Post {
  readonly atMs: number;
  readonly key?: string;
  readonly state?: string;
  readonly title?: string;
  readonly text: string;
}

/** Receives a cluster's webhook on this machine. */
export class Chat {
  readonly posts: Post[] = [];
  readonly #server: Server = createServer((request, response) => {
    json(request).then(
      (body) => {
        this.posts.push({ ...(body as Post), atMs: Date.now() });
        response.end();
      },
      () => response.destroy(),
    );
  });

  /** Returns the URL. */
  async listen(address: string): Promise<string> {
    await once(this.#server.listen(0, address), "listening");
    return `http://${address}:${(this.#server.address() as AddressInfo).port}/`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }
}
