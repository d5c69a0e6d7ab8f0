// Stages a request that has written its ConfigMap, and whose users are yet to be restarted.
import { held } from "../../approvals/fixtures.ts";
import { refTo } from "../../commands/make.ts";
import { after, live, written } from "../../dispatch/execute/samples.ts";
import { Stage } from "../../dispatch/execute/stage.ts";

export const workload = (name: string) => ({ ...refTo("Deployment"), name });

/** No workload has been restarted before. By default the cluster takes one write. */
export function stageWatched({ restarts = [], writes = [written], deps = {} } = {}) {
  const readToWrite = async ({ kind }) => (kind.kind === "ConfigMap" ? live(after) : { metadata: { uid: "u1" } });
  const stage = new Stage({ writes, deps, cluster: { readToWrite } });
  stage.stored = { ...stage.stored, state: "verifying", execution: { ...stage.stored.execution, restarts } };
  const { store, clock } = stage.acting.deps;
  const { append } = store.audit;
  /** The code and the outcome of each audit record. */
  const audited: string[] = [];
  store.audit.append = (event) => {
    audited.push(`${event.code} ${event.outcome}`);
    return append(event);
  };
  store.locks.take = async () => null;
  clock.wait = async (ms) => {
    stage.now += ms;
  };
  const task = { execution: stage.acting, deps: stage.acting.deps, id: stage.stored.id, holder: held };
  return { stage, task, audited };
}
