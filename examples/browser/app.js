// A stream, a cache watch and a queue in a web page, with the same API as on a server.

import { connect } from "@felix/client";

const MAX_LINES = 12;
const KEY_PREFIX = "page/";

const element = (id) => document.getElementById(id);
const showError = (error) => element("error").textContent = error.message;

function show(listId, text) {
  const list = element(listId);
  list.append(Object.assign(document.createElement("li"), { textContent: text }));
  if (list.children.length > MAX_LINES) list.firstElementChild.remove();
}

function onSubmit(formId, send) {
  const form = element(formId);
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    element("error").textContent = "";
    send(Object.fromEntries(new FormData(form))).catch(showError);
    form.reset();
  });
}

async function each(items, handle) {
  for await (const item of items) handle(item);
}

async function run() {
  // In a real app, your backend serves this to a signed-in user, with a narrowly scoped token.
  const session = async () => await (await fetch("session")).json();
  const { addresses, tenant } = await session();
  const client = await connect({ addresses, tenant, token: async () => (await session()).token });

  const events = client.stream("events");
  const subscription = await events.subscribe();
  onSubmit("publish", ({ text }) => events.publish(text));

  const cache = client.cache("sessions");
  const watch = await cache.watch({ prefix: KEY_PREFIX });
  onSubmit("put", ({ key, value }) => cache.put(KEY_PREFIX + key, value));

  const jobs = client.stream("wide");
  const worker = jobs.group("page").consume((job) => show("jobs", `done: ${job.text()}`));
  onSubmit("enqueue", ({ text }) => jobs.publish(text));

  for (const fieldset of document.querySelectorAll("fieldset")) fieldset.disabled = false;
  element("status").textContent = `Connected to ${addresses}`;
  await Promise.all([
    each(subscription, (event) => show("events", `${event.offset}: ${event.text()}`)),
    each(
      watch,
      (item) => item.type === "change" && show("changes", `${item.key} = ${item.text()}`),
    ),
    worker.done,
  ]);
}

run().catch((error) => {
  element("status").textContent = "Not connected";
  showError(error);
});
