create table migrations (version int primary key);
