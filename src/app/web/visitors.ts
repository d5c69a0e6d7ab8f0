// What the web page's routes get from its sessions: who is at the browser, and a proof for one action.

import type { Route, WebRequest, WebResponse } from "../../core/http/route.ts";
import type { Person } from "../../core/person.ts";
import type { ProofDemands, WebAction, WebProof } from "../../core/records/web.ts";

export interface Visitor {
  /** As the directory knows them at this request. */
  readonly person: Person;
  /** Each form that posts must send it in the field `csrf`. */
  readonly csrfToken: string;
  readonly sessionId: string;
}

export interface VisitorRoute extends Omit<Route, "answer" | "refuses"> {
  answer(visitor: Visitor, request: WebRequest): Promise<WebResponse>;
}

/** Carries an action out, and shows what came of it. `deliveryKey` is that of its `Origin`. */
export type Perform = (
  visitor: Visitor,
  confirmed: { readonly action: WebAction; readonly proof: WebProof; readonly deliveryKey: string },
) => Promise<WebResponse>;

export interface Visitors {
  /** The pages for entering, confirming and leaving. A form that posts to `/web/leave` signs out. */
  readonly routes: readonly Route[];
  /**
   * Lets only a person with a session through, within their rate. Others are sent to the entry, and come back to a GET.
   * A POST must come from the bot's own page, URL-encoded, with the visitor's token.
   */
  guard(route: VisitorRoute): Route;
  /** Keeps the action, and shows the page that asks for its proof. With that proof, `Perform` is called once. */
  askToConfirm(visitor: Visitor, action: WebAction, demands: ProofDemands): Promise<WebResponse>;
}
