import {
  Activity,
  Ban,
  Blocks,
  Cable,
  Database,
  Layers,
  LogOut,
  MailWarning,
  Menu,
  Radio,
  Route,
  Send,
  Server,
  Users,
  Wifi,
} from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { NavLink, Outlet, useLocation } from 'react-router';
import { useSession } from '../nats';
import { IconButton } from '../ui';
import { ConnectionBanner } from './ConnectionBanner';
import logo from './logo.svg';
import { ThemeSwitch } from './ThemeSwitch';

const OVERVIEW = { to: '/', label: 'Overview', icon: Activity };
const SERVERS = { to: '/servers', label: 'Servers', icon: Server };
const CONNECTIONS = { to: '/connections', label: 'Connections', icon: Cable };
const REFUSALS = { to: '/refusals', label: 'Refusals', icon: Ban };
const DATA = [
  { to: '/streams', label: 'Streams', icon: Layers },
  { to: '/consumers', label: 'Consumers', icon: Users },
  { to: '/dead-letters', label: 'Dead letters', icon: MailWarning },
  { to: '/buckets', label: 'Buckets', icon: Database },
  { to: '/mqtt', label: 'MQTT sessions', icon: Wifi },
];
const MESSAGING = [
  { to: '/subscribe', label: 'Subscribe', icon: Radio },
  { to: '/publish', label: 'Publish', icon: Send },
  { to: '/trace', label: 'Trace', icon: Route },
  { to: '/services', label: 'Services', icon: Blocks },
];
const OF_SYSTEM = { Monitoring: [OVERVIEW, SERVERS, CONNECTIONS, REFUSALS], Messaging: MESSAGING };
const OF_ACCOUNT = { Monitoring: [OVERVIEW, CONNECTIONS], JetStream: DATA, Messaging: MESSAGING };
const OF_OPEN_SERVER = { ...OF_ACCOUNT, Monitoring: OF_SYSTEM.Monitoring };

export function Shell() {
  const session = useSession();
  const { pathname } = useLocation();
  const [isMenuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);

  // biome-ignore lint/correctness/useExhaustiveDependencies: each new page starts at its top, also for the keyboard
  useEffect(() => {
    main.current?.focus();
    window.scrollTo(0, 0);
  }, [pathname]);

  return (
    <div className="shell">
      <header className="sidebar" data-open={isMenuOpen}>
        <nav aria-label="Main">
          <div className="brand">
            <img src={logo} alt="" /> NATS console
            <IconButton icon={Menu} label="Menu" aria-expanded={isMenuOpen} onClick={() => setMenuOpen(!isMenuOpen)} />
          </div>
          {Object.entries(session.isSystem ? OF_SYSTEM : session.serverApi ? OF_OPEN_SERVER : OF_ACCOUNT).map(
            ([group, links]) => (
              <div key={group} className="nav-group">
                <span>{group}</span>
                {links.map((link) => (
                  <NavLink key={link.to} to={link.to} onClick={() => setMenuOpen(false)}>
                    <link.icon /> {link.label}
                  </NavLink>
                ))}
              </div>
            ),
          )}
        </nav>
        <div className="identity">
          <div>
            <strong className="truncate" title={session.user}>
              {session.user || 'Anonymous'}
            </strong>
            <span className="truncate muted" title={session.account}>
              {session.accountName}
            </span>
          </div>
          <ThemeSwitch />
          <IconButton icon={LogOut} label="Sign out" onClick={() => session.nc.close()} />
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        <ConnectionBanner />
        <Outlet />
      </main>
    </div>
  );
}
