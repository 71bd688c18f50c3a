import { Wake } from "../../src/system/async/wake.ts";

export class Bell extends Wake {
  ring(): void {
    this.set();
  }
}
