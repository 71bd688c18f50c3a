import { JobHistoryCodec } from "../../../wire/generated/codecs.ts";
import { ResourceKind } from "../resources.ts";

/** The runs of scheduled jobs, by service id. */
export const JOB_HISTORIES = new ResourceKind("skein.v1.JobHistory", JobHistoryCodec);
