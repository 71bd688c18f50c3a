import { StreamWriter, type StreamWriterOptions } from "../../src/raft/peers/stream-writer.ts";

type LaneOptions = Omit<StreamWriterOptions, "start"> & {
  readonly jobs: Pick<StreamWriterOptions, "start">;
};

/** A `StreamWriter` that takes `jobs` instead of `start`. */
export class Lane extends StreamWriter {
  constructor(options: LaneOptions) {
    super({ ...options, start: (work) => options.jobs.start(work) });
  }
}
