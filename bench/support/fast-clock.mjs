// Loaded into the soak's processes: their clocks and timers run SOAK_SPEED times as fast, counted from SOAK_ORIGIN.
// Node's own timers, such as those of idle sockets, do not.
const [speed, origin] = [Number(process.env.SOAK_SPEED), Number(process.env.SOAK_ORIGIN)];
const realNow = Date.now;
const now = () => origin + (realNow() - origin) * speed;

Date.now = now;
globalThis.Date = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
});

const realMonotonic = performance.now.bind(performance);
performance.now = () => realMonotonic() * speed;
for (const name of ["setTimeout", "setInterval"]) {
  const real = globalThis[name];
  globalThis[name] = (run, ms = 0, ...args) => real(run, Math.ceil(ms / speed), ...args);
}
