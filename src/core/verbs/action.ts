// An action: one verb as one value. Reads give an answer; changes give a plan and change nothing.

import type { Message } from "../messages/message.ts";
import type { Ports } from "../ports/index.ts";
import type { Form } from "../ports/surface.ts";
import type { Draft } from "../records/plan.ts";
import type { Refusal } from "../refusal.ts";
import type { Asking, SystemPlace, Typed } from "./context.ts";
import type { ArgsOf, Params, Target } from "./params.ts";
import type { ChangeTraits, OwnTraits, ReadTraits, VerbTraits } from "./verb-traits.ts";

export type PortName = keyof Ports;

/** What calls take in a cluster, as RBAC says it; `listed` stands for whatever kinds the admin lets the verb work on. */
export type AccessRule =
  | {
      readonly group: string;
      readonly resource: string;
      readonly subresource?: string;
      readonly verbs: readonly string[];
      /**
       * Absent: where approvals give rights. `cluster`: for kinds that are in no namespace, such as nodes. `accounts`: only where grants'
       * service accounts stand. `grants`: on the whole cluster, and only where the catalogue has a role for it.
       */
      readonly in?: "cluster" | "accounts" | "grants";
    }
  | { readonly listed: true; readonly verbs: readonly string[] }
  /** The roles of the catalogue, by name: whoever binds a role must hold it or may `bind` it. */
  | { readonly granted: true; readonly verbs: readonly string[] };

interface Described<P extends Params, N extends PortName> {
  /** What people type; may hold a space: "set image". */
  readonly name: string;
  /** One line for help, in the imperative, without a full stop. */
  readonly summary: string;
  /** Whole commands without the prefix; each is parsed in a test. */
  readonly examples: readonly string[];
  readonly params: P;
  /** The only ports that the action is handed. */
  readonly needs: readonly N[];
}

export interface ReadAction<P extends Params, N extends PortName, F> extends Described<P, N>, ReadTraits {
  readonly kind: "read";
  /** Reads the world, changes nothing. */
  readonly observe: (ports: Pick<Ports, N>, args: ArgsOf<P>, asking: Asking) => Promise<F | Refusal>;
  /**
   * What it looks at, where its targets and its `cluster` and `namespace` do not say so: the policy is asked about these. Before that
   * nothing may be read but which clusters and kinds there are, and what was handed in.
   */
  readonly looksAt?: (ports: Pick<Ports, N>, args: ArgsOf<P>) => Promise<readonly (Target | SystemPlace)[] | Refusal>;
  /** Pure. */
  readonly answer: (facts: F, args: ArgsOf<P>, asking: Asking) => Message | Refusal;
  /**
   * The answer when it is ready without waiting (from caches), so that it can travel in the acknowledgement itself;
   * null when it is not.
   */
  readonly ready?: (ports: Pick<Ports, N>, args: ArgsOf<P>, asking: Asking) => Message | Refusal | null;
  /** As a change's. */
  readonly settle?: (typed: Typed, said: Said) => Typed | Refusal;
}

export interface ChangeAction<P extends Params, N extends PortName, F> extends Described<P, N>, ChangeTraits {
  readonly kind: "change";
  /** Version of what the verb means; part of the digest. */
  readonly schema: number;
  /**
   * All that the calls of its plans take in clusters, and the bump of an object's version by which recovery makes sure that
   * nothing lands late: what `countersign rbac` binds to the verb's approved group. None: it writes to no cluster.
   */
  readonly access?: readonly AccessRule[];
  readonly observe: (ports: Pick<Ports, N>, args: ArgsOf<P>, asking: Asking) => Promise<F | Refusal>;
  /**
   * Pure: the same facts, arguments and request time give the same draft. What it names is written by dispatch exactly as it
   * stands, guarded by the versions that were read, verified by its goals; no verb writes by itself.
   */
  readonly decide: (facts: F, args: ArgsOf<P>, asking: Asking) => Draft | Refusal;
  /**
   * Pure: what was typed, made so that it means the same whenever and for whomever it is read again; “18:00” becomes a moment.
   * What comes back is what is stored and planned from. Absent: as typed.
   */
  readonly settle?: (typed: Typed, said: Said) => Typed | Refusal;
  /** Opened where `observe` refuses with `missing-argument`. */
  readonly form?: OwnAction<P, N>["form"];
}

/** What a command's words may depend on besides themselves. */
export interface Said {
  readonly now: number;
  /** IANA zone of the person. */
  readonly zone: string;
  /** `--cluster` and `--namespace`, where they are no parameters of the verb's own. */
  readonly cluster: string | null;
  readonly namespace: string | null;
}

/** A verb about the bot's own requests, which needs no plan: it is recorded and done at once. */
export interface OwnAction<P extends Params, N extends PortName> extends Described<P, N>, OwnTraits {
  readonly kind: "own";
  /** It gives somebody a right: a button alone does not do it, since its value can be anybody's who holds the bot's token. */
  readonly typedOnly?: true;
  /** Asks for its param of place `document` where none came along. */
  readonly documentForm?: Omit<OwnForm, "text">;
  readonly run: (ports: Pick<Ports, N>, args: ArgsOf<P>, asking: Asking) => Promise<Message | Refusal>;
  /**
   * What must be typed into a form before `run`: the verb runs only from its submission, which brings the params of place
   * `field`. Changes nothing. Absent, or null: it runs as it is typed.
   */
  readonly form?: (ports: Pick<Ports, N>, args: ArgsOf<P>, asking: Asking) => Promise<OwnForm | Refusal | null>;
}

export interface AlsoTyped {
  /** In lower case: `get operator`. */
  readonly words?: readonly string[];
  /** `apply`, with a manifest that has this `type` and no `kind`. */
  readonly applyOf?: string;
}

/** The verb's own form; its fields are named like the params of place `field`. */
export type OwnForm = Omit<Form, "verb">;

/**
 * An action of any parameters, ports and facts, as registries hold them. The members are methods here so that each
 * action is assignable; only `dispatch` calls them, always with what the action's own params and needs say.
 */
export interface AnyAction extends VerbTraits {
  readonly kind: "read" | "change" | "own";
  /** The outside system that it is of; absent for the bot's own verbs. */
  readonly system?: string;
  /** Of the bot's own: those of which it asks whichever is configured. `jaeger traces` is `traces --system jaeger`. */
  readonly asks?: readonly string[];
  /** Other spellings of it, which hold where its system is configured. Rules and the audit log know it by its name alone. */
  readonly alsoTyped?: AlsoTyped;
  /** The title of its group. */
  readonly group?: string;
  readonly name: string;
  readonly summary: string;
  readonly examples: readonly string[];
  readonly params: Params;
  readonly needs: readonly PortName[];
  readonly schema?: number;
  readonly access?: readonly AccessRule[];
  readonly typedOnly?: true;
  readonly documentForm?: Omit<OwnForm, "text">;
  looksAt?(ports: Partial<Ports>, args: unknown): Promise<readonly (Target | SystemPlace)[] | Refusal>;
  observe?(ports: Partial<Ports>, args: unknown, asking: Asking): Promise<unknown>;
  answer?(facts: unknown, args: unknown, asking: Asking): Message | Refusal;
  ready?(ports: Partial<Ports>, args: unknown, asking: Asking): Message | Refusal | null;
  decide?(facts: unknown, args: unknown, asking: Asking): Draft | Refusal;
  settle?(typed: Typed, said: Said): Typed | Refusal;
  run?(ports: Partial<Ports>, args: unknown, asking: Asking): Promise<Message | Refusal>;
  form?(ports: Partial<Ports>, args: unknown, asking: Asking): Promise<OwnForm | Refusal | null>;
}

export function defineRead<P extends Params, N extends PortName, F>(
  action: Omit<ReadAction<P, N, F>, "kind">,
): ReadAction<P, N, F> & VerbTraits {
  const [showsKinds = []] = Object.values(action.params).flatMap(({ target }) => (target ? [target.kinds] : []));
  return { kind: "read", stops: false, showsKinds, ...action };
}

export function defineChange<P extends Params, N extends PortName, F>(
  action: Omit<ChangeAction<P, N, F>, "kind">,
): ChangeAction<P, N, F> {
  return { kind: "change", ...action };
}

export function defineOwn<P extends Params, N extends PortName>(
  action: Omit<OwnAction<P, N>, "kind">,
): OwnAction<P, N> & VerbTraits {
  return { kind: "own", usableBy: [], ...action };
}
