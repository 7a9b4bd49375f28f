create database shop;
create table shop.orders (id int auto_increment primary key, item int not null);
