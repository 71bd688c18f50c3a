import { Component, type VNode } from "preact";

interface MemoProps {
  readonly inputs: readonly unknown[];
  readonly draw: () => VNode;
}

/** Draws again only if an input has changed. `useMemo` would retain an old state through each closure. */
export class Memo extends Component<MemoProps> {
  override shouldComponentUpdate({ inputs }: MemoProps): boolean {
    return inputs.some((input, at) => input !== this.props.inputs[at]);
  }

  render(): VNode {
    return this.props.draw();
  }
}
