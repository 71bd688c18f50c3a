import {
  FailureDetector,
  type FailureDetectorDeps,
} from "../../../src/manager/dispatcher/failure-detector.ts";

export class NodeWatch extends FailureDetector {
  constructor(deps: Omit<FailureDetectorDeps, "managers" | "leaderlessMs" | "tookOver">) {
    super({ managers: () => [], leaderlessMs: () => 0, tookOver: () => false, ...deps });
  }
}
