// Chat page: /?room=7&user=ada shows that room's history and then its new messages.

import { connect } from "@felix/client";

const session = async () => await (await fetch(`/session${location.search}`)).json();
const { addresses, tenant, room } = await session();
const [status, list, form] = ["p", "ul", "form"].map((tag) => document.querySelector(tag));
const client = globalThis.client = await connect({
  addresses,
  // Behind a proxy, each broker's URL ends with its host.
  webSocketUrl: ({ host }) => addresses.find((url) => url.endsWith(host)) ?? addresses[0],
  tenant,
  token: async () => (await session()).token,
  hooks: { onStatus: ({ state }) => status.textContent = state },
});
form.onsubmit = (event) => {
  event.preventDefault();
  client.stream(room).publish(form.text.value).then(() => form.reset(), alert);
};
for await (const event of await client.stream(room).subscribe({ start: "earliest" })) {
  list.appendChild(document.createElement("li")).textContent = event.text();
}
