import { must } from "../../../src/base/assert.ts";
import { concatBytes } from "../../../src/base/bytes/bytes.ts";
import { messageOf } from "../../../src/base/errors.ts";
import {
  makeExplainRequest,
  makeStoredImage,
  type ImageSummary,
  type StoredImage,
} from "../../../src/model/generated/types.ts";
import { imageKey, storeReference } from "../../../src/model/images/reference.ts";
import { BlobClient } from "../../../src/features/images/node/store/blob-client.ts";
import { publishImage } from "../../../src/features/images/node/store/publish.ts";
import { withReserves } from "../../../src/model/node/witness.ts";
import { withDeadline } from "../../../src/system/async/deadline.ts";
import { writeBlob } from "../../../src/system/storage/blob-files.ts";
import { ExplanationsService, ImagesService } from "../../../src/wire/generated/services.ts";
import { blobsOf, digestOf } from "../../simulator/blobs.ts";
import { SimCluster, type ClusterOptions } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { addressOf } from "../../simulator/node.ts";

const NEVER = new AbortController().signal;
const CALL_MS = 5000;

export interface SimImage {
  readonly record: StoredImage;
  readonly blobs: readonly Uint8Array[];
  readonly reference: string;
}

/** Images with the same layer names share those blobs. */
export function imageOf(nameAndTag: string, ...layers: readonly string[]): SimImage {
  const [name = "", tag = "latest"] = nameAndTag.split(":");
  const blobs = [`manifest ${layers.join()}`, ...layers].map((text) =>
    new TextEncoder().encode(text.padEnd(4000, ".")),
  );
  const descriptors = blobs.map((bytes) => ({ digest: digestOf(bytes), size: bytes.length }));
  const digest = descriptors[0]?.digest ?? "";
  const record = makeStoredImage({ name, digest, tags: [tag], blobs: descriptors });
  return { record, blobs, reference: storeReference({ name, tag, digest }) };
}

/** A simulated cluster whose managers store images. The test takes the place of the engines. */
export class ImageScene {
  readonly cluster: SimCluster;

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  static async up(options: ClusterOptions = {}, seed = 1): Promise<ImageScene> {
    const cluster = await SimCluster.boot(seed, { workers: 1, ...options });
    await cluster.sim.advance(200); // The followers learn of the last voter.
    return new ImageScene(cluster);
  }

  /** Returns "pushed" or the error. Never settles if the manager dies. */
  async startPush(machine: SimMachine, { record, blobs }: SimImage): Promise<string> {
    const member = must(this.cluster.memberOf(machine), `${machine.name} is down`);
    const manager = must(member.manager, `${machine.name} is no manager`);
    const { clock, entropy } = must(machine.process, `${machine.name} is down`);
    const pin = manager.images.blobs.pin();
    try {
      for (const bytes of blobs) {
        if ((await pin.add(digestOf(bytes))) === undefined)
          await writeBlob(manager.images.blobs.files, digestOf(bytes), [bytes]);
      }
      const deps: Parameters<typeof publishImage>[0] = {
        clock,
        entropy,
        control: (method, request, parent) =>
          withDeadline(clock, CALL_MS, parent, (signal) =>
            manager.control().unary(method, request, { signal }),
          ),
        members: () =>
          manager.store.view((tx) =>
            withReserves(manager.status().members, (id) => tx.nodes.get(id)),
          ),
        dial: ({ address }) => member.dialer.certified(address),
        onProgress: () => undefined,
      };
      await publishImage(deps, record, NEVER);
      return "pushed";
    } catch (error) {
      return messageOf(error);
    } finally {
      pin.release();
    }
  }

  /** Also waits for the managers outside the majority. */
  async push(host: string, image: SimImage): Promise<string> {
    const { sim } = this.cluster;
    const outcome = await sim.finish(this.startPush(this.cluster.machine(host), image));
    await sim.advance(2000);
    return outcome;
  }

  startPull(host: string, digest: string): Promise<Uint8Array> {
    const machine = this.cluster.machine(host);
    const client = new BlobClient({
      clock: must(machine.process, `${host} is down`).clock,
      dialer: must(this.cluster.memberOf(machine), `${host} is down`).dialer,
      addresses: () =>
        this.cluster.machines.filter(({ name }) => name.startsWith("m")).map(addressOf),
    });
    const read = async (): Promise<Uint8Array> => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of client.read(digest, 0, NEVER)) chunks.push(chunk);
      return concatBytes(chunks);
    };
    return read().finally(() => client.close());
  }

  startRemove({ record }: SimImage): Promise<unknown> {
    return this.cluster.operator.call(ImagesService.Remove, { key: imageKey(record) });
  }

  /** Runs the change, and waits until its effects are visible. */
  async do(change: Promise<unknown>): Promise<void> {
    await this.cluster.sim.finish(change);
    await this.cluster.sim.advance(3000);
  }

  deploy(name: string, image: string): Promise<void> {
    return this.do(this.cluster.operator.create(name, 1, [], { image }));
  }

  async list(): Promise<readonly ImageSummary[]> {
    const { sim, operator } = this.cluster;
    return (await sim.finish(operator.call(ImagesService.List, {}))).images;
  }

  async explain(service: string): Promise<string> {
    const { sim, operator } = this.cluster;
    const serviceId = this.cluster.view((tx) => tx.services.byName(service)?.id ?? "");
    const call = operator.call(ExplanationsService.Explain, makeExplainRequest({ serviceId }));
    return (await sim.finish(call)).sentences.join("\n");
  }

  /** Names the machines whose disk has all blobs of the image. */
  hostsWith({ blobs }: StoredImage): readonly string[] {
    return this.cluster.machines.flatMap((machine) =>
      blobs.every(({ digest }) => blobsOf(machine).contents.has(digest)) ? machine.name : [],
    );
  }

  blobCounts(): readonly number[] {
    return this.cluster.machines.map((machine) => blobsOf(machine).contents.size);
  }
}
