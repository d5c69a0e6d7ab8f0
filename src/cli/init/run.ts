// Defines what the parts of one run of `init` share.
import type { Draft } from "./draft.ts";
import type { Shell } from "./plugin-shell.ts";
import type { Questions } from "./questions.ts";

export interface InitContext {
  readonly questions: Questions;
  readonly draft: Draft;
  /** The admin's kubeconfig file; null means KUBECONFIG or ~/.kube/config. */
  readonly kubeconfig: string | null;
  readonly shell: Shell;
}
