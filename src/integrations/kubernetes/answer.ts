// Defines the API server's answer to one HTTP request.
import type { Json } from "../../core/json/json.ts";

export interface Answer {
  readonly kind: "answer";
  readonly status: number;
  /** Takes the name in lower case. Returns "" if the header is absent. */
  header(name: string): string;
  readonly text: string;
  /** undefined when the answer is not JSON. */
  readonly body: Json | undefined;
  /** It is a 401, and the next call will have another credential. */
  readonly isWorthRetrying?: true;
}
