// Makes `AbortSignal.timeout` leave out the time in which this process waits for a CPU.
// The servers of the default tests run in the same thread, so such a wait delays their answers as well.
import { afterRunningFor } from "../../demo/slack/running-time.ts";

AbortSignal.timeout = (ms) => {
  const controller = new AbortController();
  afterRunningFor(ms, () =>
    controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError")),
  );
  return controller.signal;
};
